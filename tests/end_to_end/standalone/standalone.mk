# The topology standalone on this machine, and the image of its default server.
sanitized_tests += %D%/data.sh %D%/image.sh %D%/life.sh %D%/workload_updates.sh
plain_tests += %D%/database.sh
