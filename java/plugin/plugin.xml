<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: BSD-2-Clause -->
<plugin>
  <name>jsl</name>
  <groupId>jsl</groupId>
  <artifactId>jsl-maven-plugin</artifactId>
  <version>@VERSION@</version>
  <goalPrefix>jsl</goalPrefix>
  <mojos>
    <mojo>
      <goal>deploy</goal>
      <description>Deploys the jsl.json of each module that has one.</description>
      <implementation>jsl.plugin.maven.DeployGoal</implementation>
      <aggregator>true</aggregator>
      <threadSafe>true</threadSafe>
      <instantiationStrategy>per-lookup</instantiationStrategy>
      <parameters>
        <parameter>
          <name>name</name>
          <type>java.lang.String</type>
          <editable>true</editable>
          <description>The function, instead of the name in jsl.json.</description>
        </parameter>
        <parameter>
          <name>server</name>
          <type>java.lang.String</type>
          <editable>true</editable>
          <description>The ID of the server in settings.xml.</description>
        </parameter>
        <parameter>
          <name>force</name>
          <type>boolean</type>
          <editable>true</editable>
          <description>Does not wait until the new version is ready.</description>
        </parameter>
        <parameter>
          <name>session</name>
          <type>org.apache.maven.execution.MavenSession</type>
          <editable>false</editable>
          <description>The build.</description>
        </parameter>
        <parameter>
          <name>execution</name>
          <type>org.apache.maven.plugin.MojoExecution</type>
          <editable>false</editable>
          <description>This run of the goal.</description>
        </parameter>
      </parameters>
      <configuration>
        <name>${jsl.name}</name>
        <server>${jsl.server}</server>
        <force default-value="false">${jsl.force}</force>
        <session default-value="${session}"/>
        <execution default-value="${mojoExecution}"/>
      </configuration>
      <requirements>
        <requirement>
          <role>org.apache.maven.settings.crypto.SettingsDecrypter</role>
          <field-name>decrypter</field-name>
        </requirement>
      </requirements>
    </mojo>
    <mojo>
      <goal>logs</goal>
      <description>Follows the log of the function.</description>
      <implementation>jsl.plugin.maven.LogsGoal</implementation>
      <aggregator>true</aggregator>
      <threadSafe>true</threadSafe>
      <instantiationStrategy>per-lookup</instantiationStrategy>
      <parameters>
        <parameter>
          <name>name</name>
          <type>java.lang.String</type>
          <editable>true</editable>
          <description>The function, instead of the name in jsl.json.</description>
        </parameter>
        <parameter>
          <name>server</name>
          <type>java.lang.String</type>
          <editable>true</editable>
          <description>The ID of the server in settings.xml.</description>
        </parameter>
        <parameter>
          <name>follow</name>
          <type>boolean</type>
          <editable>true</editable>
          <description>Keeps printing new lines.</description>
        </parameter>
        <parameter>
          <name>session</name>
          <type>org.apache.maven.execution.MavenSession</type>
          <editable>false</editable>
          <description>The build.</description>
        </parameter>
        <parameter>
          <name>execution</name>
          <type>org.apache.maven.plugin.MojoExecution</type>
          <editable>false</editable>
          <description>This run of the goal.</description>
        </parameter>
      </parameters>
      <configuration>
        <name>${jsl.name}</name>
        <server>${jsl.server}</server>
        <follow default-value="true">${jsl.follow}</follow>
        <session default-value="${session}"/>
        <execution default-value="${mojoExecution}"/>
      </configuration>
      <requirements>
        <requirement>
          <role>org.apache.maven.settings.crypto.SettingsDecrypter</role>
          <field-name>decrypter</field-name>
        </requirement>
      </requirements>
    </mojo>
  </mojos>
</plugin>
