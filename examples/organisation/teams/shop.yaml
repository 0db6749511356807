# The team shop owns this file. countersign.yaml gives it these environments, and sets their minimums.
environments:
  - name: shop/review/*
    paths: [apps/shop]
  - name: shop/staging
    paths: [apps/shop]
    deployers: [shop-developers]
  - name: shop/production
    paths: [apps/shop]
    deployers: [shop-developers]
    approvals:
      - {role: lead, count: 1, from: [shop-leads]}
    # This team is stricter than the minimum: it soaks for longer, and has a freeze of its own.
    promotion: {from: [staging], soak: 4h}
    freezes:
      - {reason: evening sales, start: "0 18 * * *", duration: 4h, timeZone: Europe/Berlin}
    notify:
      - {to: slack, url: COUNTERSIGN_NOTIFY_SHOP_CHAT, when: [waiting, applied]}
