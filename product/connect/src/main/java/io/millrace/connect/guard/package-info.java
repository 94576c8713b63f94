/** Guards the REST API of Kafka Connect: it checks origins, logins and permissions, writes the audit lines, and hides secrets. */
@NullMarked
package io.millrace.connect.guard;

import org.jspecify.annotations.NullMarked;
