<!-- The broker and its libraries. They are a resource of the jar, so they are not on the class path of the tests that use it. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>program</id>
  <formats>
    <format>zip</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <fileSets>
    <fileSet>
      <directory>${project.basedir}/../../packages/distribution/target/millrace</directory>
      <outputDirectory>.</outputDirectory>
      <includes>
        <include>lib/*.jar</include>
        <include>bin/find-jdk</include>
        <include>LICENSE</include>
        <include>licenses/*</include>
      </includes>
      <excludes>
        <exclude>lib/duckdb_jdbc-*.jar</exclude>
      </excludes>
    </fileSet>
    <fileSet>
      <directory>${project.basedir}/../../packages/distribution/target</directory>
      <outputDirectory>.</outputDirectory>
      <includes>
        <include>THIRD-PARTY.txt</include>
        <include>bom.json</include>
      </includes>
    </fileSet>
  </fileSets>
</assembly>
