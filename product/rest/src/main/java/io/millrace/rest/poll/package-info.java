/** What readers and queue workers have in common: waiting for records without a thread or a connection of their own, and their JSON. */
@NullMarked
package io.millrace.rest.poll;

import org.jspecify.annotations.NullMarked;
