<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: BSD-2-Clause -->
<component-set>
  <components>
    <component>
      <role>org.apache.maven.AbstractMavenLifecycleParticipant</role>
      <role-hint>jsl</role-hint>
      <implementation>jsl.plugin.maven.TokenFilter</implementation>
    </component>
  </components>
</component-set>
