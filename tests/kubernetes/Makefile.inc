# The manifests on a real kubelet. This test needs root, and is not a part of make check.
check-kubernetes:
	. $(abs_top_srcdir)/tests/lib/build.sh && install_extra buildah debootstrap e2fsprogs \
		iproute2 mmdebstrap openssl
	@$(test_env) $(srcdir)/%D%/real_pods.py kubernetes
.PHONY: check-kubernetes
EXTRA_DIST += %D%/kustomization.yaml
