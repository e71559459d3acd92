# shellcheck shell=bash
# SPDX-License-Identifier: BSD-2-Clause
# Builds Shop.java with Debian's embedded Tomcat, for tomcat.sh and for benchmarks.

TOMCAT_CORE=/usr/share/java/tomcat10-embed-core.jar           # of libtomcat10-embed-java
TOMCAT_ANNOTATIONS=/usr/share/java/jakarta-annotation-api.jar # of libjakarta-annotation-api-java

# tomcat_jar FILE: writes a jar that `PORT=8080 java -jar FILE` runs. GET /?NAME greets, and POST
# answers with its body.
tomcat_jar() {
	local classes=$1.classes
	mkdir "$classes" &&
		(cd "$classes" && jar --extract --file "$TOMCAT_ANNOTATIONS" &&
			jar --extract --file "$TOMCAT_CORE") &&
		rm -f "$classes/module-info.class" &&
		javac -J-XX:TieredStopAtLevel=1 --release 11 -cp "$TOMCAT_CORE" -d "$classes" \
			"$(dirname "${BASH_SOURCE[0]}")/Shop.java" &&
		jar --create --file "$1" --main-class Shop -C "$classes" . &&
		rm -r "$classes"
}
