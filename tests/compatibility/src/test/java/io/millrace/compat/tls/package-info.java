/** Tests of TLS between clients and brokers, and between brokers. */
@NullMarked
package io.millrace.compat.tls;

import org.jspecify.annotations.NullMarked;
