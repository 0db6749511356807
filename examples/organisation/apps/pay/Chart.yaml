apiVersion: v2
name: pay
description: The application of the team pay
version: 1.0.0
