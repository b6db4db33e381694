/* doctor.c - who we are to AWS from here, and where it is: settings, region, endpoints, credentials, and what STS says
 */
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/credentials/setting.h"
#include "plugins/providers/aws/api/failure.h"
#include "plugins/providers/aws/aws.h"
#include "plugins/providers/aws/prepare/prepare.h"
#include "sdk/kit/doctor.h"
#include "sdk/kit/plugin.h"

/* STS answers everywhere; without a region this one is asked. */
#define ANY_REGION "us-east-1"

/* ---- Settings ---- */

static const char *source_of_profile(const struct settings *settings)
{
    if (settings->profile_is_explicit)
        return "from the configuration";
    if (!settings->profile_is_given)
        return "since no other profile is selected";
    return text_of_variable("AWS_DEFAULT_PROFILE") ? "from AWS_DEFAULT_PROFILE" : "from AWS_PROFILE";
}

static void check_profile(struct doctor *doctor, const struct settings *settings)
{
    bool is_there = settings_has_profile(settings, settings->profile);
    doctor_add(doctor, "profile", "ok",
               plugin_format(doctor->call, "%s, %s%s", settings->profile, source_of_profile(settings),
                             is_there ? "" : "; not defined in any file of the AWS configuration"),
               NULL);
}

static const char *check_region(struct doctor *doctor, const struct settings *settings, json_object *config)
{
    const char *source = text_of_variable("AWS_REGION")           ? "AWS_REGION"
                         : text_of_variable("AWS_DEFAULT_REGION") ? "AWS_DEFAULT_REGION"
                                                                  : "the profile";
    return doctor_add_region(doctor, config, (struct setting){ settings_region(settings), source },
                             "add a region to the configuration, such as `region: us-west-2`, or set AWS_REGION");
}

static int32_t check_endpoints(struct doctor *doctor, const struct settings *settings, const char *region)
{
    static const struct aws_service *const services[] = { &aws_ec2,        &aws_sts,  &aws_iam, &aws_ssm,
                                                          &aws_cloudwatch, &aws_logs, &aws_sns, &aws_service_quotas };
    for (size_t i = 0; i < ARRAY_COUNT(services); i++) {
        struct aws_endpoint endpoint;
        if (!region && services[i] != &aws_sts)
            continue;
        int32_t code = aws_endpoint_find(doctor->call, settings, services[i], region ? region : ANY_REGION, &endpoint);
        if (code)
            return code;
        doctor_add(doctor, plugin_format(doctor->call, "endpoint %s", services[i]->name), "ok", endpoint.url, NULL);
    }
    return MEMORIES_OK;
}

/* ---- Who ---- */

static int32_t check_credentials(struct doctor *doctor, struct aws *aws, const char *region)
{
    struct aws_signer signer;
    if (aws_client_signer(&aws->client, doctor->call, region, &signer)) /* the host has been told why, with the code */
        return MEMORIES_DENIED;
    doctor_add(doctor, "credentials", "ok", plugin_format(doctor->call, "of %s", signer.source), NULL);
    return doctor_tell(doctor);
}

/* The usual hint for refused credentials is to run the doctor. */
static const char *advice_for(const struct aws_reply *reply, const char *region)
{
    bool names_region = failure_is(reply->code, FAILURE_UNKNOWN_KEY) && aws_region_is_optional(region);
    if (names_region || reply->error.code != MEMORIES_DENIED)
        return reply->error.hint;
    return "get new credentials from the same source, or select another profile (AWS_PROFILE)";
}

static int32_t check_identity(struct doctor *doctor, struct aws *aws, const char *region, bool *is_identified)
{
    AUTO_JSON json_object *parameters = json_object_new_object();
    const struct aws_request request = { &aws_sts, "GetCallerIdentity", parameters };
    AUTO_AWS_REPLY struct aws_reply reply = { 0 };
    int32_t code = aws_send(&aws->client, doctor->call, region, &request, 1, &reply);
    if (code)
        return code;
    const char *arn = json_get_string(reply.document, "Arn"), *account = json_get_string(reply.document, "Account");
    if (reply.error.code)
        doctor_add(doctor, "identity", "failed",
                   plugin_format(doctor->call, "STS refuses: %s%s%s", reply.error.message,
                                 reply.error.cause ? ": " : "", reply.error.cause ? reply.error.cause : ""),
                   advice_for(&reply, region));
    else
        doctor_add(doctor, "identity", "ok",
                   plugin_format(doctor->call, "%s in the account %s", arn ? arn : "?", account ? account : "?"), NULL);
    *is_identified = !reply.error.code;
    return MEMORIES_OK;
}

/* ---- The slot ---- */

static int32_t examine(struct doctor *doctor, void *instance)
{
    struct aws *aws = instance;
    const struct settings *settings = aws_client_settings(&aws->client, doctor->call);
    bool is_identified = false;
    if (!settings)
        return MEMORIES_INVALID; /* as above */
    check_profile(doctor, settings);
    const char *const files[] = { settings->config_file, settings->credentials_file };
    for (size_t i = 0; i < ARRAY_COUNT(files); i++)
        doctor_add(doctor, i ? "credentials file" : "config file", "ok",
                   plugin_format(doctor->call, "%s%s", files[i], access(files[i], F_OK) ? " does not exist" : ""),
                   NULL);
    const char *region = check_region(doctor, settings, aws->cloud.config);
    int32_t code = check_endpoints(doctor, settings, region);
    int32_t report_code = doctor_tell(doctor);
    if (!code)
        code = report_code;

    const char *signing_region = region ? region : ANY_REGION;
    if (!code)
        code = check_credentials(doctor, aws, signing_region);
    if (!code)
        code = check_identity(doctor, aws, signing_region, &is_identified);
    if (!code && is_identified && region)
        code = quotas_examine(doctor, aws, region);
    return code ? code : doctor_tell(doctor);
}

int32_t aws_doctor(void *instance, struct memories_call *call, const char *request)
{
    return doctor_run(call, request, examine, instance);
}
