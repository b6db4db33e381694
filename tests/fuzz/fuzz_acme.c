/* fuzz_acme.c - the same bytes as DER, as a stored record, as a peer's answer and as lego's output */
#include <string.h>

#include "common/base/base64.h"
#include "common/base/cleanup.h"
#include "node/acme/csr.h"
#include "node/acme/peers.h"
#include "node/acme/renewer.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void read_as_der(const uint8_t *data, size_t size)
{
    static const char *const labels[] = { "CERTIFICATE", "CERTIFICATE REQUEST", "EC PRIVATE KEY" };
    AUTO_BUFFER struct buffer pem = { 0 };
    struct validity validity;
    for (size_t i = 0; i < ARRAY_COUNT(labels); i++) {
        buffer_printf(&pem, "-----BEGIN %s-----\n", labels[i]);
        base64_encode(&pem, data, size, 0);
        buffer_printf(&pem, "\n-----END %s-----\n", labels[i]);
    }
    x509_request_fits(pem.data, pem.data);
    free(x509_read_names(pem.data, (char[X509_ID_BYTES]){ 0 }));
    free(csr_write(pem.data, labels, 1));
    if (x509_chain_fits(pem.data, pem.data) && !x509_read_validity(pem.data, &validity))
        abort();
}

/* What was read can be scheduled, and comes through a report. */
static void read_as_record(const char *text, size_t size)
{
    AUTO_BUFFER struct buffer written = { 0 };
    struct peer_report report;
    struct record *record = record_read(text, size);
    if (!record)
        return;
    struct order_state *orders = &record->orders;
    int64_t life_s = schedule_life_s(&orders->lifetime);
    schedule_retry(&orders->attempts, life_s, record->changed_at, orders->lifetime.validity.not_after);
    schedule_renewal(&orders->lifetime, schedule_rate_limit(&orders->attempts, 0, life_s));
    peer_report_write(record, 1, "key", "nonce", &written);
    if (!peer_report_read(&written, record, "key", "nonce", &report) ||
        order_state_merge(orders, &report.orders, INT64_MAX))
        abort();
    order_state_clear(&report.orders);
    record_free(record);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    AUTO_BUFFER struct buffer text = { 0 };
    struct diagnosis diagnosis;
    struct peer_report report;
    read_as_der(data, size);
    read_as_record((const char *)data, size);
    buffer_add_bytes(&text, data, size);
    if (lego_judge_failure(buffer_text(&text), &diagnosis) == OUTCOME_ISSUED || strpbrk(diagnosis.text, "\n\033") ||
        peer_report_read(&text, &(struct record){ .key = "" }, "key", "nonce", &report))
        abort();
    return 0;
}
