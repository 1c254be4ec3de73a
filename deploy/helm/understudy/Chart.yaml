apiVersion: v2
name: understudy
description: A replicated key-value store that speaks the etcd v3 API, and whose leader manages the members.
type: application
version: 0.3.0
appVersion: 0.3.0
kubeVersion: ">=1.28.0-0"
keywords: [etcd, raft, key-value]
annotations:
  licenses: Apache-2.0
