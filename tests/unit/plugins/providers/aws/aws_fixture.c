/* aws_fixture.c - tests of the AWS provider's parts, see aws_fixture.h */
#include "tests/unit/plugins/providers/aws/aws_fixture.h"

#include <stdlib.h>

#include "plugins/providers/aws/api/request.h"

void aws_set_up(void)
{
    static const char *const prefixes[] = { "AWS_", NULL };
    cloud_set_up(prefixes);
    setenv("AWS_EC2_METADATA_DISABLED", "true", 1);
    xml_init();
}
