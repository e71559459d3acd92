<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: BSD-2-Clause -->
<Configuration>
  <Appenders>
    <Console name="json" target="SYSTEM_OUT">
      <JsonTemplateLayout eventTemplateUri="classpath:LambdaJsonLayout.json"/>
    </Console>
  </Appenders>
  <Loggers>
    <Root level="info">
      <AppenderRef ref="json"/>
    </Root>
  </Loggers>
</Configuration>
