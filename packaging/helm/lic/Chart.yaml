apiVersion: v2
name: lic
description: A redundant floating-license server, with three servers for one pool of seats.
version: 1.1.0
appVersion: 1.1.0
# For `ordinals.start` of the StatefulSet.
kubeVersion: '>=1.27.0-0'
