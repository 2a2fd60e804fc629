apiVersion: v2
name: holdfast
description: An Ethereum validator client with failover and replicated slashing protection
type: application
version: 0.6.0
kubeVersion: ">=1.25.0-0"
