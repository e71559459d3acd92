<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: BSD-2-Clause -->
<metadata>
  <groupId>jsl</groupId>
  <artifactId>jsl-maven-plugin</artifactId>
  <versioning>
    <release>@VERSION@</release>
    <versions><version>@VERSION@</version></versions>
  </versioning>
</metadata>
