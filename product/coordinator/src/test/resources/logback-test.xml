<?xml version="1.0" encoding="UTF-8"?>
<!-- Tests make appends and loads fail on purpose, so that only errors are logged, with one line of their stack trace. -->
<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%level %logger{0} %msg%n%ex{short}</pattern>
    </encoder>
  </appender>
  <root level="ERROR">
    <appender-ref ref="out"/>
  </root>
</configuration>
