/**
 * The audit log: refused operations, failed logins, and changes of users, ACLs, topics and configurations.
 */
@NullMarked
package io.millrace.broker.audit;

import org.jspecify.annotations.NullMarked;
