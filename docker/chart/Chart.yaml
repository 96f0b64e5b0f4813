apiVersion: v2
name: gossip-cluster
description: A leaderless, always-writable, self-healing store of conflict-free replicated data types
type: application
version: 0.7.0
appVersion: 0.7.0
kubeVersion: ">=1.30.0-0"
