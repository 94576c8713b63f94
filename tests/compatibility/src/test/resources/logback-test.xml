<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{24} %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Client logging is off, because many tests cause errors and lost connections on purpose.
       -Dcompat.log=DEBUG enables it, also for client processes. -->
  <root level="${compat.log:-OFF}">
    <appender-ref ref="out"/>
  </root>
</configuration>
