agent_sources += %D%/alerts.c
agent_sources += %D%/certificates.c %D%/defragment.c %D%/defragment.h %D%/scaling.c
agent_sources += %D%/condition.c
agent_sources += %D%/condition.h
agent_sources += %D%/disk.c
agent_sources += %D%/duties.h
agent_sources += %D%/health.c
agent_sources += %D%/healing.c %D%/healing_findings.c %D%/healing_findings.h %D%/healing_rules.c %D%/healing_rules.h \
	%D%/healing_words.c %D%/healing_words.h
agent_sources += %D%/resume.c
agent_sources += %D%/resume_rules.c
agent_sources += %D%/resume_rules.h
agent_sources += %D%/start.c
