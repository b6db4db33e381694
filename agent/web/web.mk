agent_sources += %D%/access.c
agent_sources += %D%/answers.c
agent_sources += %D%/contexts.c
agent_sources += %D%/details.c
agent_sources += %D%/log_lines.c
agent_sources += %D%/logs.c
agent_sources += %D%/metrics.c
agent_sources += %D%/overview.c
agent_sources += %D%/page.c
agent_sources += %D%/routes.h
agent_sources += %D%/web.c
agent_sources += %D%/web.h

agent_page_files =
agent_page_files += %D%/ui/agent.css
agent_page_files += %D%/ui/api.js
agent_page_files += %D%/ui/chart.js
agent_page_files += %D%/ui/deployment.js
agent_page_files += %D%/ui/events.js
agent_page_files += %D%/ui/index.html
agent_page_files += %D%/ui/list.js
agent_page_files += %D%/ui/logs.js
agent_page_files += %D%/ui/main.js
agent_page_files += %D%/ui/parts.js
agent_page_files += %D%/ui/words.js
EXTRA_DIST += $(agent_page_files)
%D%/libagent_a-page.$(OBJEXT): $(agent_page_files) $(page_files)
