apiVersion: v2
name: holdfast
description: A strongly consistent, sharded, replicated key-value store
type: application
version: 0.5.0
appVersion: "0.5.0"
kubeVersion: ">=1.27.0-0"
