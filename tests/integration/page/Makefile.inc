# Tests of the web page. They need Chromium, and the network for packages from npm.
long_tests += %D%/browser.sh %D%/functions.sh
EXTRA_DIST += %D%/browser.mjs %D%/browser.sh %D%/driver.mjs %D%/driver.sh %D%/npm \
	%D%/functions.mjs %D%/functions.sh %D%/screenshots.mjs %D%/screenshots.sh
