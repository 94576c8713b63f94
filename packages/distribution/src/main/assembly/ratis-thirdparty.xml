<!-- The shaded libraries of Ratis without gRPC and Netty's transports, which Millrace does not use (docs/decisions/0012). This reduces them
     from 18 MB to 7 MB. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>trimmed</id>
  <formats>
    <format>jar</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <dependencySets>
    <dependencySet>
      <useProjectArtifact>false</useProjectArtifact>
      <includes>
        <include>org.apache.ratis:ratis-thirdparty-misc</include>
      </includes>
      <unpack>true</unpack>
      <unpackOptions>
        <excludes>
          <exclude>META-INF/native/**</exclude>
          <exclude>META-INF/maven/**</exclude>
          <exclude>google/**</exclude>
          <exclude>org/apache/ratis/thirdparty/com/google/gson/**</exclude>
          <exclude>org/apache/ratis/thirdparty/io/grpc/**</exclude>
          <exclude>org/apache/ratis/thirdparty/io/opencensus/**</exclude>
          <exclude>org/apache/ratis/thirdparty/io/perfmark/**</exclude>
          <exclude>org/apache/ratis/thirdparty/io/netty/bootstrap/**</exclude>
          <exclude>org/apache/ratis/thirdparty/io/netty/channel/**</exclude>
          <exclude>org/apache/ratis/thirdparty/io/netty/handler/**</exclude>
          <exclude>org/apache/ratis/thirdparty/io/netty/resolver/**</exclude>
        </excludes>
      </unpackOptions>
    </dependencySet>
  </dependencySets>
</assembly>
