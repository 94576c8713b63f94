apiVersion: v2
name: millrace
description: An event-streaming broker that speaks the Apache Kafka protocol
version: 0.1.0-SNAPSHOT
appVersion: 0.1.0-SNAPSHOT
