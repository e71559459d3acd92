<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: BSD-2-Clause -->
<Configuration>
  <Appenders>
    <Console name="console">
      <PatternLayout pattern="%level on ${hostName}: %message%n"/>
    </Console>
    <File name="file" fileName="logs/log4j.log" locking="true">
      <PatternLayout pattern="${sys:stage} %level %message%n"/>
    </File>
  </Appenders>
  <Loggers>
    <Root level="info">
      <AppenderRef ref="console"/>
      <AppenderRef ref="file"/>
    </Root>
  </Loggers>
</Configuration>
