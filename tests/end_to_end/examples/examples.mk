# The examples, in examples/ and in the documentation, work as they stand.
sanitized_tests += %D%/configurations.sh %D%/newest_defaults.sh %D%/embedding.sh
plain_tests += %D%/languages.sh %D%/plugins_doc.sh %D%/readme.sh
system_tests += %D%/guide.sh %D%/guide_backups.sh %D%/guide_growing.sh
system_tests += %D%/first_site.sh %D%/production.sh %D%/next_release.sh
EXTRA_DIST += %D%/embedding_dlopen.c %D%/guide_setup.sh %D%/production_setup.sh
system_tests += %D%/story.sh
EXTRA_DIST += %D%/story/stage.sh %D%/story/mirror.py %D%/story/project
