/* rules.h - the names of the rules in docs/sdk/plugins.md, which failures cite */
#ifndef SDK_CHECK_RULES_H
#define SDK_CHECK_RULES_H

#define RULE_LOADING "Loading"
#define RULE_MEMORY "Memory"
#define RULE_ERRORS "Errors"
#define RULE_WAITING "Never sleep, never retry"
#define RULE_CANCELLATION "Cancellation"
#define RULE_PURE "Pure slots"
#define RULE_VERSIONS "Versions"
#define RULE_THREADS "Threads"
#define RULE_MESSAGES "Messages"
#define RULE_SECRETS "Secrets"
#define RULE_HTTP "HTTP"
#define RULE_COMMANDS "Commands"
#define RULE_DOCUMENTS "Documents"

#define RULE_BATCHES "Batches"
#define RULE_STATES "True states"
#define RULE_TOKENS "Tokens"
#define RULE_GENERATIONS "Generations"
#define RULE_ISOLATION "Separate deployments"
#define RULE_REFUSALS "Refusals"
#define RULE_NAMES "Names"
#define RULE_CHOICES "Choices"
#define RULE_BOOTSTRAPS "Bootstraps"
#define RULE_SCRUBBING "Scrubbing secrets"
#define RULE_ADDRESSES "Addresses"
#define RULE_FIREWALL "Firewall"
#define RULE_LOGINS "Logins"
#define RULE_PLACES "Places"
#define RULE_DRIVERS "Machine drivers"

#define RULE_HEALTH "True health"
#define RULE_STATELESS "No state"
#define RULE_RELEASE "Release"
#define RULE_ACTIONS "Actions"
#define RULE_BACKUPS "Backups"
#define RULE_LIFE "A whole life"
#define RULE_DATA "Data"
#define RULE_PORTS "Ports"

#endif
