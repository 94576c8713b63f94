apiVersion: v2
name: millrace
description: An event-streaming broker that speaks the Apache Kafka protocol
version: 2.0.0
appVersion: 2.0.0
