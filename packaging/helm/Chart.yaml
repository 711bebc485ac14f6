apiVersion: v2
name: holdfast
description: Holdfast, a replicated stock ledger
type: application
version: 0.10.0
appVersion: 0.10.0
