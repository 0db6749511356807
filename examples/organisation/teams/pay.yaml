# The team pay owns this file. countersign.yaml gives it these environments, and sets their minimums.
environments:
  - name: pay/review/*
    paths: [apps/pay]
  - name: pay/staging
    paths: [apps/pay]
    deployers: [pay-developers]
  - name: pay/production
    paths: [apps/pay]
    values: [apps/pay/values-production.yaml]
    deployers: [pay-developers]
    approvals:
      - {role: lead, count: 1, from: [pay-leads]}
    notify:
      - {to: teams, url: COUNTERSIGN_NOTIFY_PAY_CHAT, when: [waiting, applied]}
