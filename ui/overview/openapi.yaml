paths:
  /v1/reports/summary:
    get:
      operationId: getSummary
      summary: The state of all environments that the caller may see
      description: >-
        The same value as the overview of the web UI and `countersign status`. With `table`, the response is that table as CSV.
        A CSV file cannot say that it is incomplete, so it is refused with 503 while `incomplete` has an entry.
      parameters:
        - {name: environment, in: query, description: Only this environment., schema: {type: string}}
        - {name: days, in: query, description: The days that `organisation` covers., schema: {type: integer, minimum: 1, maximum: 366, default: 30}}
        - {name: table, in: query, description: The table to return as CSV., schema: {enum: [environments, trend, exceptions, health, projects, teams, groups, rules]}}
        - {name: format, in: query, description: '`csv` requires `table`.', schema: {enum: [json, csv]}}
        - {name: project, in: query, description: 'With `table=exceptions`: only those of this project.', schema: {type: string}}
        - {name: team, in: query, description: 'With `table=exceptions`: only those of this team.', schema: {type: string}}
        - {name: group, in: query, description: 'With `table=exceptions`: only those of this group.', schema: {type: string}}
      responses:
        '200':
          description: The summary, or one of its tables.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Summary'}}
            text/csv: {schema: {type: string}}
        default: {$ref: '#/components/responses/Refused'}
  /v1/reports/figures:
    get:
      operationId: getFigures
      summary: Changes, time to production, wait for approval, rollbacks, exceptions and drift, by team and by week
      description: >-
        Only statements that a trusted key has signed count, and only those of environments that the caller may see.
        With `table`, the response is that table as CSV, which is refused with 503 while `incomplete` has an entry.
      parameters:
        - {name: environment, in: query, description: Only this environment. The default is those of the tiers `production` and `other`., schema: {type: string}}
        - {name: team, in: query, description: Only this team. `(none)` selects the changes without one., schema: {type: string}}
        - {name: weeks, in: query, description: 'The number of weeks, including the current one.', schema: {type: integer, minimum: 1, maximum: 53, default: 12}}
        - {name: table, in: query, description: The table to return as CSV., schema: {enum: [changes, production, approval, rollbacks, exceptions, drift, teams]}}
        - {name: format, in: query, description: '`csv` requires `table`.', schema: {enum: [json, csv]}}
      responses:
        '200':
          description: The figures, or one of their tables.
          content:
            application/json: {schema: {$ref: '#/components/schemas/Figures'}}
            text/csv: {schema: {type: string}}
        default: {$ref: '#/components/responses/Refused'}
  /v1/reports/history:
    get:
      operationId: getHistory
      summary: What ran in the environments at an earlier time, who approved it, and with which records
      description: The same value as `countersign status --at`. Only statements that a key of the webhook has signed count.
      parameters:
        - {name: at, in: query, description: A time in the past. A date means its start in UTC. The default is now., schema: {type: string}}
        - {name: environment, in: query, description: Only this environment., schema: {type: string}}
      responses:
        '200':
          description: The state at that time.
          content:
            application/json: {schema: {$ref: '#/components/schemas/History'}}
        default: {$ref: '#/components/responses/Refused'}
components:
  schemas:
    Figures:
      type: object
      additionalProperties: false
      required: [time, incomplete, environments, total, weeks, teams]
      properties:
        time: {type: string, format: date-time}
        incomplete: {type: array, items: {type: string}, description: Why the figures may be too low. Empty if the whole ledger was read.}
        environments: {type: array, items: {type: string}, description: The environments that are counted.}
        total: {$ref: '#/components/schemas/FigureValues'}
        weeks: {$ref: '#/components/schemas/FigureWeeks'}
        teams:
          description: The most changes first. The entry without a name has the changes that belong to no team.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [total, weeks]
            properties:
              name: {type: string}
              total: {$ref: '#/components/schemas/FigureValues'}
              weeks: {$ref: '#/components/schemas/FigureWeeks'}
    FigureWeeks:
      description: The oldest first; the last one is still running.
      type: array
      items: {$ref: '#/components/schemas/FigureValues', required: [from]}
    FigureValues:
      description: A median or a share of nothing is absent.
      type: object
      additionalProperties: false
      required: [changes, rollbacks, promoted, approved, waivers, breakGlass, lifts, drift, withoutRecord, unverified]
      properties:
        from: {type: string, format: date, description: The Monday of a week in UTC.}
        changes: {type: integer, description: Deployments and rollbacks.}
        rollbacks: {type: integer}
        rollbackShare: {type: number, minimum: 0, maximum: 1}
        promoted: {type: integer, description: The changes with a new image that an earlier environment had.}
        secondsToProduction: {type: integer, description: The median for these changes.}
        approved: {type: integer, description: The changes that waited for approval.}
        secondsToApproval: {type: integer, description: The median for these changes.}
        waivers: {type: integer}
        breakGlass: {type: integer}
        lifts: {type: integer}
        drift: {type: integer, description: The objects that began to drift.}
        withoutRecord: {type: integer, description: The changes whose record the ledger lacks. Their times and exceptions are unknown.}
        unverified: {type: integer, description: 'The statements that are left out, because no trusted key has signed them.'}
    History:
      type: object
      additionalProperties: false
      required: [at, incomplete, environments]
      properties:
        at: {type: string, format: date-time}
        incomplete: {type: array, items: {type: string}, description: Why something may be missing. Empty if everything was read.}
        environments:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [name, clusters, gaps]
            properties:
              name: {type: string}
              unknown: {type: string, description: Why nothing is known about that time.}
              clusters:
                type: array
                items:
                  type: object
                  additionalProperties: false
                  required: [cluster, sets, drift]
                  properties:
                    cluster: {$ref: '#/components/schemas/Cluster'}
                    sets: {type: array, items: {$ref: '#/components/schemas/SetInForce'}}
                    drift: {$ref: '#/components/schemas/ClusterDrift'}
              gaps: {type: array, items: {$ref: '#/components/schemas/CoverageGap'}, description: The gaps that lasted at that time.}
    SetInForce:
      type: object
      additionalProperties: false
      required: [set, since, how, status, records]
      properties:
        set: {type: string, description: SHA-256 (hex) of the set.}
        since: {type: string, format: date-time}
        how: {enum: [applied, rolled-back, adopted, reinstated]}
        status:
          description: The webhook's last report by then. `started` means none. `admitted` means that nothing was read back.
          enum: [started, admitted, partial, extra, complete, ready]
        completeAt: {type: string, format: date-time}
        readyAt: {type: string, format: date-time}
        records:
          description: The record that started the set comes first. Of a record that the server lacks, at most `digest` and the names of the approvers are known.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [digest]
            properties:
              digest: {type: string}
              id: {type: string}
              time: {type: string, format: date-time}
              approvers:
                description: Empty if the rules alone allowed the set.
                type: array
                items: {type: object, additionalProperties: false, required: [person], properties: {person: {type: string}, role: {type: string}}}
              revoked: {type: string, description: Why the record no longer counted at that time.}
        application: {type: string}
        revision: {type: string}
        images: {type: array, items: {type: string}}
        objects: {type: integer}
    Cluster:
      type: object
      additionalProperties: false
      properties:
        name: {type: string}
        uid: {type: string, description: The uid of the namespace kube-system.}
    ClusterDrift:
      type: object
      additionalProperties: false
      required: [cluster, state, text, count, objects, unreadable]
      properties:
        cluster: {$ref: '#/components/schemas/Cluster'}
        state: {enum: [same, differs, unknown]}
        text: {type: string}
        unknown: {type: string, description: Why there may be drift besides `objects`.}
        comparedAt: {type: string, format: date-time, description: When the server last compared everything.}
        asOf: {type: string, format: date-time, description: When the server last signed a statement. Later drift is unknown if it has stopped.}
        count: {type: integer, description: The number of objects with drift. `objects` has at most 500.}
        objects:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [id, kind, since, paths]
            properties:
              id: {type: string}
              kind: {enum: [changed, missing, unapproved]}
              since: {type: string, format: date-time}
              paths: {type: array, items: {type: string}}
              manager: {type: string, description: The last field manager. The writer chooses this name.}
              set: {type: string, description: The set that decides the object.}
              by: {type: object, additionalProperties: false, required: [user, under], properties: {user: {type: string}, under: {enum: [on-call, break-glass]}}}
        unreadable:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [group, resource, why]
            properties: {group: {type: string}, resource: {type: string}, namespace: {type: string}, why: {enum: [forbidden, unavailable]}}
    CoverageGap:
      type: object
      additionalProperties: false
      required: [from, text, result, afterwards]
      properties:
        from: {type: string, format: date-time}
        to: {type: string, format: date-time, description: Absent while the gap lasts.}
        text: {type: string}
        result: {enum: [same, differs, unknown], description: The result of the comparison after the gap.}
        afterwards: {type: string, description: That result in words.}
    Summary:
      type: object
      additionalProperties: false
      required: [time, headline, attention, incomplete, hasDecisions, environments, trend, exceptions, health, organisation]
      properties:
        time: {type: string, format: date-time}
        headline: {type: string}
        attention:
          description: The items that need attention, the most urgent first.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [state, text, href]
            properties:
              state: {enum: [failing, unknown, warning, waiting]}
              text: {type: string}
              href: {type: string, description: The path of the page with the details.}
        incomplete:
          description: Why lists and counts may lack something. Trust an empty list or a zero elsewhere only if this list is empty.
          type: array
          items: {type: string}
        hasDecisions: {type: boolean}
        environments:
          description: From the first to production.
          type: array
          items: {$ref: '#/components/schemas/SummaryEnvironment'}
        ways:
          description: The way of each application, by name. Only a Project with a promotion or with teams has this field.
          type: array
          items: {$ref: '#/components/schemas/SummaryWay'}
        trend: {$ref: '#/components/schemas/SummaryTrend'}
        exceptions:
          description: The oldest first; exemptions come last.
          type: array
          items: {$ref: '#/components/schemas/SummaryException'}
        health: {$ref: '#/components/schemas/SummaryHealth'}
        organisation:
          description: The decisions from `from` to `to` (UTC, both included). Each table begins with the most denials.
          type: object
          additionalProperties: false
          required: [from, to, projects, teams, groups, rules]
          properties:
            from: {type: string, format: date}
            to: {type: string, format: date}
            projects: {type: array, items: {$ref: '#/components/schemas/SummaryOwner'}}
            teams: {type: array, items: {$ref: '#/components/schemas/SummaryOwner'}}
            groups: {type: array, items: {$ref: '#/components/schemas/SummaryOwner'}}
            rules:
              type: array
              items:
                type: object
                additionalProperties: false
                required: [id, denied, waived, projects]
                properties:
                  id: {type: string}
                  denied: {type: integer}
                  waived: {type: integer}
                  projects: {type: integer, description: The number of projects in which the rule denied.}
    SummaryEnvironment:
      type: object
      additionalProperties: false
      required: [name, denied]
      properties:
        name: {type: string}
        denied: {type: integer, description: Denials in the last seven days.}
        changes:
          description: Absent if the changes could not be read.
          type: object
          additionalProperties: false
          required: [running, waiting]
          properties:
            running: {type: array, items: {$ref: '#/components/schemas/SummaryChange'}}
            lastApproved: {$ref: '#/components/schemas/SummaryChange', required: [time, approvers]}
            waiting: {type: array, items: {$ref: '#/components/schemas/SummaryChange', required: [since, needs]}}
            blocked:
              description: Changes of the last 14 days that are blocked by more than a missing approval, and that no newer check has replaced.
              type: array
              items: {$ref: '#/components/schemas/SummaryChange', required: [since, note]}
            unapplied:
              description: Changes that were released in the last 14 days and not applied, and those that are only partly applied.
              type: array
              items: {$ref: '#/components/schemas/SummaryChange', required: [since, note]}
        drift:
          description: Whether the cluster runs the approved objects. Only a protected environment has the lists. Others lack the field without a cluster.
          type: object
          additionalProperties: false
          required: [state, text]
          properties:
            state: {enum: [same, differs, unknown]}
            text: {type: string}
            clusters: {type: array, items: {$ref: '#/components/schemas/ClusterDrift'}}
            gaps: {type: array, items: {$ref: '#/components/schemas/CoverageGap'}, description: Those of the last seven days.}
        freezes:
          description: Absent if the environment declares no freeze.
          type: object
          additionalProperties: false
          required: [current]
          properties:
            current: {type: array, items: {$ref: '#/components/schemas/SummaryFreeze'}}
            until: {type: string, format: date-time, description: 'While frozen: when changes may start again. Absent if that has no date.'}
            next: {$ref: '#/components/schemas/SummaryFreeze'}
    SummaryFreeze:
      type: object
      additionalProperties: false
      required: [reason, start]
      properties:
        reason: {type: string}
        start: {type: string, format: date-time}
        end: {type: string, format: date-time, description: Absent if the freeze lasts until it is removed.}
    SummaryWay:
      type: object
      additionalProperties: false
      required: [application, steps]
      properties:
        team: {type: string}
        application: {type: string}
        steps:
          description: Each environment comes after those that it promotes from.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [environment]
            properties:
              environment: {type: string}
              cluster: {type: string, description: Set if another server serves the environment. Only its last known statements tell about it.}
              runs: {type: object, additionalProperties: false, required: [name, set], properties: {name: {type: string}, set: {type: string}}}
              next:
                description: The version that waits here, or else the one that runs in the earlier environment. Absent if none of its images is new.
                type: object
                additionalProperties: false
                required: [name, set, soak]
                properties:
                  name: {type: string}
                  set: {type: string}
                  soak: {enum: [finished, running, missing, interrupted, replaced, revoked, unknown, no-digest], description: The state of its least advanced image.}
                  environment: {type: string, description: The earlier environment that this state is about.}
                  soakedAt: {type: string, format: date-time, description: When a running soak will be finished.}
    SummaryChange:
      type: object
      additionalProperties: false
      required: [set, name, stage]
      properties:
        set: {type: string, pattern: '^[0-9a-f]{64}$'}
        name: {type: string}
        stage: {type: string, description: As in /v1/deployments.}
        project: {type: string}
        group: {type: string}
        team: {type: string}
        time: {type: string, format: date-time, description: The time of the approval or release.}
        approvers:
          description: Empty if the rules alone allowed the change.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [person, how]
            properties:
              person: {type: string}
              how: {enum: [key, login, forge], description: '`forge` was imported from GitLab or GitHub, and not signed.'}
        since: {type: string, format: date-time, description: The first check of the change.}
        note: {type: string, description: The stage in one sentence.}
        needs: {type: array, items: {$ref: '#/components/schemas/SummaryRole'}, description: The required roles that lack approvals.}
        waitsFor: {type: array, items: {type: string}, description: 'The rules of the process that hold it back, such as `process.soak`.'}
        notBefore: {type: string, format: date-time, description: From when it can pass without a lift.}
        lifters: {type: array, items: {$ref: '#/components/schemas/SummaryRole'}, description: The roles that can lift these rules.}
    SummaryRole:
      type: object
      additionalProperties: false
      required: [role, missing, people]
      properties:
        role: {type: string}
        missing: {type: integer}
        people: {type: array, items: {type: string}, description: The people who can approve in this role.}
    SummaryTrend:
      type: object
      additionalProperties: false
      required: [unit, finding, text, periods]
      properties:
        unit: {enum: [day, week], description: '`day` while all decisions are from the last 21 days.'}
        finding: {type: string}
        text: {type: string}
        periods:
          description: The oldest first; the last one is still running.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [from, to, decisions, denied, waived]
            properties:
              from: {type: string, format: date}
              to: {type: string, format: date}
              decisions: {type: integer, description: Checks and admissions.}
              denied: {type: integer, description: A check that lacked only approvals does not count as a denial.}
              waived: {type: integer, description: 'Decisions that used a waiver, an exemption or break-glass.'}
    SummaryException:
      type: object
      additionalProperties: false
      required: [kind, environments, rules, covers, reason, until, renewals, signers, owners]
      properties:
        kind: {enum: [waiver, exemption, break-glass]}
        environments: {type: array, items: {type: string}}
        rules: {type: array, items: {type: string}, description: Empty means every rule.}
        covers: {type: string}
        reason: {type: string}
        ticket: {type: string}
        since: {type: string, format: date-time, description: Absent for an exemption.}
        until: {type: string, format: date-time}
        renewals: {type: integer}
        signers: {type: array, items: {type: string}}
        href: {type: string}
        owners:
          description: The owners of the latest decisions that used the exception.
          type: object
          additionalProperties: false
          required: [project, team, group]
          properties:
            project: {type: array, items: {type: string}}
            team: {type: array, items: {type: string}}
            group: {type: array, items: {type: string}}
    SummaryHealth:
      description: Only administrators and the one-time address get the details.
      type: object
      additionalProperties: false
      required: [state, checks]
      properties:
        state: {enum: [good, warning, failing, unknown], description: The worst state among the checks.}
        checks:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [part, state, text]
            properties:
              part: {type: string}
              state: {enum: [good, warning, failing, unknown]}
              text: {type: string}
              next: {type: string}
    SummaryOwner:
      description: One project, team or group. The row without a name has the decisions that belong to none.
      type: object
      additionalProperties: false
      required: [decisions, denied, trend, waiting, exceptions]
      properties:
        name: {type: string}
        decisions: {type: integer}
        denied: {type: integer}
        trend: {type: array, items: {type: integer}, description: The denials in each period of the trend.}
        waiting: {type: integer}
        exceptions: {type: integer}
        rule:
          description: The rule that denied most often.
          type: object
          additionalProperties: false
          required: [id, denied]
          properties:
            id: {type: string}
            denied: {type: integer}
