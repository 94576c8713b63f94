<!-- The files of an installation. The launcher creates the AOT cache later, because it fits only one JVM build. -->
<component xmlns="http://maven.apache.org/ASSEMBLY-COMPONENT/2.2.0"
           xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
           xsi:schemaLocation="http://maven.apache.org/ASSEMBLY-COMPONENT/2.2.0 https://maven.apache.org/xsd/assembly-component-2.2.0.xsd">
  <dependencySets>
    <dependencySet>
      <outputDirectory>lib</outputDirectory>
      <useProjectArtifact>false</useProjectArtifact>
      <scope>runtime</scope>
      <excludes>
        <!-- see ratis-thirdparty.xml -->
        <exclude>org.apache.ratis:ratis-thirdparty-misc</exclude>
        <!-- see ClassFileUpgrade -->
        <exclude>info.picocli:picocli</exclude>
      </excludes>
    </dependencySet>
    <!-- Netty and JNA would copy their libraries to temporary files at each start. -->
    <dependencySet>
      <outputDirectory>lib</outputDirectory>
      <useProjectArtifact>false</useProjectArtifact>
      <includes>
        <include>io.netty:netty-transport-native-epoll</include>
        <include>net.java.dev.jna:jna</include>
      </includes>
      <unpack>true</unpack>
      <unpackOptions>
        <includes>
          <include>META-INF/native/*.so</include>
          <include>com/sun/jna/linux-x86-64/*.so</include>
          <include>com/sun/jna/linux-aarch64/*.so</include>
        </includes>
      </unpackOptions>
    </dependencySet>
  </dependencySets>
  <fileSets>
    <fileSet>
      <directory>${project.basedir}/src/main/monitoring</directory>
      <outputDirectory>monitoring</outputDirectory>
    </fileSet>
  </fileSets>
  <files>
    <file>
      <source>${project.build.directory}/picocli-${picocli.version}-upgraded.jar</source>
      <outputDirectory>lib</outputDirectory>
    </file>
    <file>
      <source>${project.build.directory}/ratis-thirdparty-trimmed.jar</source>
      <outputDirectory>lib</outputDirectory>
    </file>
    <file>
      <source>${project.basedir}/../../millrace</source>
      <outputDirectory>bin</outputDirectory>
      <fileMode>0755</fileMode>
    </file>
    <file>
      <source>${project.basedir}/../../bin/find-jdk</source>
      <outputDirectory>bin</outputDirectory>
      <fileMode>0755</fileMode>
    </file>
    <file>
      <source>${project.basedir}/../../LICENSE</source>
    </file>
    <file>
      <source>${project.basedir}/../../README.md</source>
    </file>
  </files>
</component>
