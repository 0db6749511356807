apiVersion: v2
name: shop
description: A web server with its settings and a migration that runs as a hook
version: 1.0.0
