# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=sh disable=SC2154
# Drafts Caddy's configuration in the directory $drafts, and changes no other file. The variables
# and the functions complain and fail come from jsl-setup.

# Caddy would read the certificate only after its configuration has been replaced.
check_certificate() {
	openssl x509 -noout -checkhost "any.$functions_domain" -in "$functions_cert" 2>/dev/null |
		grep -q 'does match' ||
		fail "$functions_cert is not a PEM certificate for *.$functions_domain:" \
			"give another --functions-cert"
	[ "$(openssl x509 -noout -pubkey -in "$functions_cert")" = \
		"$(openssl pkey -pubout -passin pass: -in "$functions_key" 2>/dev/null)" ] ||
		fail "$functions_key is not the unencrypted key of $functions_cert:" \
			"give another --functions-key"
}

wildcard_site() {
	cat <<END

# Wildcard: $functions_domain
# Certificate: $functions_cert
# Key: $functions_key
*.$functions_domain {
	tls "$functions_cert" "$functions_key"
	import jsl_gateway
}
END
}

# The sites are the part of the example Caddyfile that follows its global options.
draft_sites() {
	{
		echo "# jsl-setup overwrites this file. Put your own sites into $caddyfile."
		echo "# Domain: $domain"
		sed -e '1,/^}/d' -e "s/127\.0\.0\.1:8888/$http/" \
			-e "s/^jsl\.example\.org {/$domain {${internal_ca:+\\n\\ttls internal}/" \
			-e "s|^http://jsl\.example\.org {|http://$domain {|" \
			-e "s/^\ttls {/\ttls ${internal_ca:+internal }{/" "$helpers/Caddyfile"
		[ -z "$functions_cert" ] || wildcard_site
	} >"$drafts/sites.caddy"
}

# Prints the operator's Caddyfile. The package's default is left out, because its welcome page
# would replace the redirects to HTTPS.
own_caddyfile() {
	checksum=$(md5sum <"$caddyfile")
	dpkg-query -W -f '${Conffiles}' caddy 2>/dev/null | grep -qF "$caddyfile ${checksum%% *}" ||
		cat "$caddyfile"
}

# add_global_option TEXT: Caddy allows one block of global options, which may be the operator's.
add_global_option() {
	grep -Ev -m 1 '^\s*(#|$)' "$draft" | grep -Eq '^\s*\{(\s|$)' || sed -i '1i {\n}' "$draft"
	sed -i "0,/^\s*{.*/s||&\n\t$1|" "$draft"
}

# The sites are imported with a pattern, which stays valid after jsl is purged.
draft_caddyfile() {
	draft=$drafts/Caddyfile
	ask="ask http://$http/known-host"
	import="import $etc/jsl/*.caddy"
	own_caddyfile | sed "s|ask http://127\.0\.0\.1:[0-9]*/known-host|$ask|" >"$draft"
	grep -qxF "$import" "$draft" || printf '\n%s\n' "$import" >>"$draft"
	if grep -q '^\s*on_demand_tls' "$draft"; then
		grep -q "^\s*$ask" "$draft" ||
			fail "$caddyfile uses on_demand_tls for other sites, but jsl needs '$ask' there"
	else
		add_global_option "on_demand_tls {\n\t\t$ask\n\t}"
	fi
	# At the default address, every local user could reroute requests that carry the admin token.
	sed '/^}/q' "$draft" | grep -q '^\s*admin\s' || add_global_option "admin unix/$admin_socket"
	yield_site "http://$domain" "$domain:80" "http://$domain:80"
	yield_site http:// :80 http://:80
}

# adapt_drafts [SITE]: prints Caddy's errors for the drafts, with a further empty site if one is given.
# The copy is in Caddy's directory because of relative imports.
adapt_drafts() {
	sed "s|^import $etc/jsl/|import $drafts/|" "$drafts/Caddyfile" >"$caddyfile.jsl-check"
	[ $# = 0 ] || printf '\n%s {\n}\n' "$1" >>"$caddyfile.jsl-check"
	{ caddy adapt --adapter caddyfile --config "$caddyfile.jsl-check" >/dev/null; } 2>&1
}

# yield_site SITE OTHER_SPELLING...: leaves out one of jsl's sites for port 80 if the operator has
# that site too. Caddy is asked, because the operator's site may be in an imported file.
yield_site() {
	cp "$drafts/sites.caddy" "$drafts/all-sites"
	sed -i "\\|^$1 {\$|,/^}/d" "$drafts/sites.caddy"
	for site; do
		adapt_drafts "$site" | grep -q 'ambiguous site definition' || continue
		grep -q '^\s*import jsl_challenges' "$drafts/Caddyfile" ||
			complain "warning: your site '$site' in $caddyfile keeps other machines from" \
				"obtaining certificates. Before you add a machine, write" \
				"'import jsl_challenges' into that site, and move '$import' above it."
		return 0
	done
	cp "$drafts/all-sites" "$drafts/sites.caddy"
}

check_caddyfile() {
	errors=$(adapt_drafts) ||
		fail "Caddy rejects $caddyfile together with the sites for $domain," \
			"so nothing was changed. $(printf %s "$errors" | tail -n 1)"
}
