/**
 * Searches several topics for keys, traces and text, and makes one timeline of the matches. {@link FindOperation} runs on the broker that
 * the client has called, and asks the leaders of the partitions ({@code find.scan}).
 *
 * <p>The cursor has the whole state of a search, and comes from the client. So each step checks the permissions again, and trusts no size.
 */
@NullMarked
package io.millrace.find;

import org.jspecify.annotations.NullMarked;
