/** The current Java client: producer, consumer, both group protocols, transactions and the admin client. */
@NullMarked
package io.millrace.compat.javaclient;

import org.jspecify.annotations.NullMarked;
