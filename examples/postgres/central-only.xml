<?xml version="1.0" encoding="UTF-8"?>
<!-- The POMs of Debezium name further repositories. These settings keep Maven from all but Central. -->
<settings xmlns="http://maven.apache.org/SETTINGS/1.2.0">
  <mirrors>
    <mirror>
      <id>others-are-blocked</id>
      <mirrorOf>*,!central</mirrorOf>
      <url>file:///nonexistent</url>
      <blocked>true</blocked>
    </mirror>
  </mirrors>
</settings>
