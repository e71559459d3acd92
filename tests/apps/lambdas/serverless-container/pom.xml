<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: BSD-2-Clause -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.0.11</version>
    <relativePath/>
  </parent>

  <groupId>example</groupId>
  <artifactId>serverless-container</artifactId>
  <version>1.0</version>

  <dependencies>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-webmvc</artifactId>
      <exclusions>
        <exclusion>
          <groupId>org.springframework.boot</groupId>
          <artifactId>spring-boot-starter-tomcat</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>com.amazonaws.serverless</groupId>
      <artifactId>aws-serverless-java-container-springboot4</artifactId>
      <version>3.0.2</version>
    </dependency>
    <!-- The version that the container is built with. -->
    <dependency>
      <groupId>tools.jackson.module</groupId>
      <artifactId>jackson-module-afterburner</artifactId>
      <version>3.0.2</version>
    </dependency>
  </dependencies>

  <repositories>
    <!-- The container declares these repositories, but the build uses only Maven Central. -->
    <repository>
      <id>spring-milestones</id>
      <url>file://${project.basedir}</url>
    </repository>
    <repository>
      <id>spring-snapshots</id>
      <url>file://${project.basedir}</url>
    </repository>
    <repository>
      <id>sonatype-central-snapshots</id>
      <url>file://${project.basedir}</url>
    </repository>
  </repositories>

  <build>
    <finalName>function</finalName>
    <plugins>
      <plugin>
        <artifactId>maven-assembly-plugin</artifactId>
        <version>3.8.0</version>
        <configuration>
          <appendAssemblyId>false</appendAssemblyId>
          <descriptors>
            <descriptor>zip.xml</descriptor>
          </descriptors>
        </configuration>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
