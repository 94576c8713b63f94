/** What all HTTP ports share: listening, routing, TLS and logins. */
@NullMarked
package io.millrace.http;

import org.jspecify.annotations.NullMarked;
