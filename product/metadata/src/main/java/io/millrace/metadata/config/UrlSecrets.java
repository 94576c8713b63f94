package io.millrace.metadata.config;

import java.util.regex.Pattern;

/** Removes the parts of URLs that can be secret from a text for a log or an error: the login and the query. Pure. */
public final class UrlSecrets {
    private static final Pattern LOGIN = Pattern.compile("(?<=://)[^/\\s]*@");
    private static final Pattern QUERY = Pattern.compile("(://[^?\\s]*\\?)\\S+");

    private UrlSecrets() {}

    public static String hide(String text) {
        return QUERY.matcher(LOGIN.matcher(text).replaceAll("[hidden]@")).replaceAll("$1[hidden]");
    }
}
