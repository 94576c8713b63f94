<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.millrace</groupId>
    <artifactId>millrace</artifactId>
    <version>2.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>millrace-simulation</artifactId>
  <name>Millrace simulation</name>
  <description>Simulates whole clusters in one thread. Contains only tests.</description>

  <dependencies>
    <dependency>
      <groupId>io.millrace</groupId>
      <artifactId>millrace-server</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.millrace</groupId>
      <artifactId>millrace-storage</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.millrace</groupId>
      <artifactId>millrace-remote</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- Long simulations gain from the optimising compiler, if it inlines little. -->
      <id>long</id>
      <activation>
        <property>
          <name>!excludedGroups</name>
        </property>
      </activation>
      <properties>
        <surefire.args>-Xms512m -Xmx512m -XX:+UseSerialGC -XX:InlineSmallCode=500 -XX:FreqInlineSize=70 -XX:MaxInlineLevel=6 --enable-native-access=ALL-UNNAMED</surefire.args>
      </properties>
    </profile>
  </profiles>
</project>
