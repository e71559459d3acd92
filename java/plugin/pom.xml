<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: BSD-2-Clause -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>jsl</groupId>
  <artifactId>jsl-maven-plugin</artifactId>
  <version>@VERSION@</version>
  <description>Deploys a project to a jsl cluster.</description>
</project>
