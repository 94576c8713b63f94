apiVersion: v2
name: millrace
description: An event-streaming broker that speaks the Apache Kafka protocol
version: 1.2.0
appVersion: 1.2.0
