# The deployment process of an organisation with two teams and three tiers. The platform team owns this file.
# countersign render countersign.yaml prints what holds in each environment, and where each value comes from.
apiVersion: countersign.dev/v1alpha1
kind: Project
unmapped: warn # namespaces of no environment stay open

# Each team owns one file. It can add requirements there, and remove none.
include:
  - files: teams/*.yaml
    teams: [pay, shop] # a new team needs its name here
    prometheus: [https://prometheus.shop.example] # the addresses that a team's metrics may ask
    notify: [COUNTERSIGN_NOTIFY_$TEAM_*] # the variables that a team's notifications may use

# The places of each team. $team stands for each name under teams.
environments:
  - name: $team/review/* # one for each merge request, as in --env pay/review/42
    tier: development
    cluster: test
    namespaces: [$team-review-*]
  - name: $team/staging
    tier: staging
    cluster: test
    namespaces: [$team]
    breakGlass: {from: [managers]} # who acts in an emergency, and may revoke a change
  - name: $team/production
    tier: production
    cluster: live
    namespaces: [$team]
    breakGlass: {from: [managers]}

# Every minimum that matches an environment applies to it.
minimums:
  - match: {} # all environments
    packs:
      - name: baseline
        version: 2
        parameters:
          images.registry: {registries: [registry.shop.example]}
  - match: {tier: [staging, production]}
    require: [policy, record] # the cluster admits only what countersign deploy has asked for
    implicitDeletes: deny
  - match: {tier: production}
    packs: [{name: restricted}]
    # A new image must first run for two hours in the team's own staging, with few errors.
    promotion:
      from: [staging]
      soak: 2h
      metrics:
        - name: errors
          prometheus: https://prometheus.shop.example
          query: sum(increase(errors_total{namespace="$namespace",job="$workload"}[$soak]))
          below: 5
    # No change starts in these times. Healing, scaling and rollbacks go on.
    freezes:
      - {reason: weekend, start: "0 16 * * 5", end: "0 8 * * 1", timeZone: Europe/Berlin}
      - {reason: year end, start: "0 0 20 12 *", duration: 14d, timeZone: Europe/Berlin}
    # A manager is needed only to let one change pass in spite of a freeze or a missing soak.
    approvals:
      - {role: release, count: 1, from: [managers], lifts: [freezes, promotion]}
    # url and secret name variables of the server, so that no address or secret is in Git.
    notify:
      - {to: slack, url: COUNTERSIGN_NOTIFY_OPS, when: [denied, drift, attention]}
      - {to: webhook, url: COUNTERSIGN_NOTIFY_LOG, secret: COUNTERSIGN_NOTIFY_LOG_SECRET, when: [waiting, denied, applied]}

# Replace these people with yours. Give each the line of their public SSH key, as in
#   - {name: alice, groups: [pay-developers], ssh: [ssh-ed25519 AAAA…]}
people:
  - {name: alice, groups: [pay-developers]}
  - {name: bob, groups: [pay-leads]}
  - {name: carol, groups: [managers]}
  - {name: dave, groups: [shop-developers]}
  - {name: erin, groups: [shop-leads]}
