resources: [east, west]
namePrefix: shop-
labels:
  - pairs: {team: shop}
