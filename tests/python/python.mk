# sdk/python, the package for Python.
plain_tests += tests/python/acceptance_aws.sh
plain_tests += tests/python/acceptance_coverage.sh
plain_tests += tests/python/acceptance_gcp.sh
plain_tests += tests/python/doc.sh
plain_tests += tests/python/embedding.sh
plain_tests += tests/python/guide.sh
plain_tests += tests/python/guide_aws.sh
plain_tests += tests/python/guide_gcp.sh
plain_tests += tests/python/install.sh
plain_tests += tests/python/package.sh
plain_tests += tests/python/words.sh
system_tests += tests/python/acceptance_azure.sh
system_tests += tests/python/guide_azure.sh
EXTRA_DIST += tests/python/acceptance.py tests/python/acceptance_coverage.py
EXTRA_DIST += tests/python/env.sh tests/python/guide.py tests/python/test_package.py tests/python/test_words.py \
	tests/python/structures.c tests/python/running.c tests/python/test_embedding.py
