apiVersion: v2
name: kho
description: A Kho cluster with its archive in an S3 store. Install one in a namespace.
version: 0.9.0
appVersion: 0.9.0
kubeVersion: ">=1.27.0-0"
