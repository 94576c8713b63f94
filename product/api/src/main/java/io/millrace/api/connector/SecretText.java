package io.millrace.api.connector;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.config.types.Password;

/**
 * Finds the secrets in the settings of a connector by their names and their form. A reference such as
 * <code>${env:NAME}</code> is no secret. Pure.
 */
public final class SecretText {
    private static final Pattern SECRET_KEY = Pattern.compile(
            "(?i).*(password|passwd|passphrase|secret|token|credentials?|jaas.config|user.info"
                    + "|(api|access|account|private|secret|keystore|license).?key|authorization|[._](pwd|pass|key.pem))(.(json|value|base64|pem))?");
    public static final Pattern REFERENCE = Pattern.compile("\\$\\{[^}:]+:[^}]*}");

    /** Replaces each character of a reference, so that the following patterns neither match inside one nor move. */
    private static final String BLANK = Character.toString(0xE000);

    private static final String SEPARATORS = "\"':/@,; ";
    private static final Pattern ONLY_REFERENCES = Pattern.compile(
            "(?i)(?:bearer |basic |token )?[" + SEPARATORS + "]*+" + BLANK + '[' + SEPARATORS + BLANK + "]*+");
    private static final Pattern USER_AND_REFERENCE = Pattern.compile("[^:\\s]++:" + BLANK + "++");
    private static final Pattern HARMLESS_JAAS_OPTION = Pattern.compile(
            "\\s(?:(?i:username|clientId|principal|serviceName|scope|keyTab|useKeyTab|storeKey|tokenauth)"
                    + "\\s*=\\s*(?:\"[^\"]*\"|'[^']*'|[^\\s;]+)|[\\w.]+\\s*=\\s*[\"']?" + BLANK + "++[\"']?)");
    private static final Pattern JAAS_WITHOUT_OPTIONS =
            Pattern.compile("(?i)\\s*[\\w.$]+\\s+(required|requisite|sufficient|optional)\\s*;?\\s*");

    /** A user can be a mail address. A password can have a slash, unless it starts like a port. */
    private static final String USER = "(?:://[^/:\\s]{0,200}:|jdbc:oracle:\\w{1,10}:[^/@\\s]{1,200}/)"
            + "(?<user>[^/\\s]{1,1000}|(?![\\d" + BLANK + "]++[/,;?])[^@\\s]{1,1000})@";

    private static final String QUOTED = "\"(?:[^\"\\\\]++|\\\\.)*+\"|'[^']*'|\\\\\"[^\"]*\"|" + BLANK + "++(?!\\w)";

    /** A separator that no further {@code name=} follows is a part of the password. */
    private static final String REST = "[&;]++[^&;=\\s]++(?![\\w ]*+=)";

    private static final String PARAMETER =
            "(?<parameter>" + QUOTED + "|\\{[^}]*}|(?:[^&;\\s]++|" + REST + ")(?:" + REST + ")*+)";

    private static final String NAME =
            "(?:password|passwd|pwd|secret|token|(?:account|access|api|private|subscription)[_-]?key)";
    private static final String SCHEME = "(?:bearer|basic|token) ";

    /** Outside of a list of headers, {@code api_key:id} can be a pair of names, and {@code my-token:8080} a host. */
    private static final String CERTAIN_HEADER = "authorization[:=](?=" + SCHEME + ")|(?:authorization|" + NAME
            + "|credential)s?\\\\?[\"'] ?:|\"authorization\", ?\"value\" ?:|\\bpassword: "
            + "|(?:authorization|api_key|-" + NAME + "|apikey|api-key): |\\bx-[\\w-]{0,50}?" + NAME + ':';

    /** The password in a URL, a connection string, JSON or an HTTP header. */
    private static final Pattern EMBEDDED = embedded(CERTAIN_HEADER);

    private static final Pattern IN_HEADERS = embedded(CERTAIN_HEADER + "|authorization[:=]|" + NAME + ':');

    private static final Pattern SQL_KEY =
            Pattern.compile("(?i)(.*[._])?(where|where.clause|condition|query.suffix|filter|pipeline)");
    private static final Pattern SQL = Pattern.compile(
            "(?is)\\s*+(?:(?:--[^\\n]*+|/\\*.{0,1000}?\\*/)\\s*+){0,50}+\\(?\\s*+"
                    + "(?:select\\s|from\\s|call\\s|with\\s.*\\sas\\s*\\(|(?:insert|merge)\\s+into\\s|update\\s.*\\sset\\s|delete\\s+from\\s)");
    private static final Pattern SQL_STRING = Pattern.compile("'([^']*)'");

    /** In SQL, {@code token='a'} compares a column. Only a string can have a URL or a connection string. */
    private static final Pattern IN_SQL_STRING = Pattern.compile("(?i)" + USER + "|\\b(?:password|pwd)=" + PARAMETER);

    /** A part of a text. */
    public record Span(int start, int end) {
        public String in(String text) {
            return text.substring(start, end);
        }
    }

    private SecretText() {}

    private static Pattern embedded(String header) {
        return Pattern.compile("(?i)" + USER + "|https?://(?<token>[\\w-]{16,1000})@|<" + NAME + ">(?<element>[^<]++)"
                + "|(?:(?<!page_|page)" + NAME + "=|\\bsig=|\\bpassword = )" + PARAMETER
                + "|(?:" + header + ") ?+(?:" + SCHEME + ")?+(?<header>" + QUOTED
                + "|\\[[^\\]]*+]|\\{[^}]*+}|[^,|&;\\s]+?(?=[}\\]]{0,20}+(?![^,|&;\\s])))"
                + "|cookie\"? ?: ?+(?<cookies>" + QUOTED + "|[^,|\\n]+)");
    }

    /** Whether the name of a key says that its whole value is a secret. */
    public static boolean isSecretKey(String key) {
        return SECRET_KEY.matcher(key).matches();
    }

    public static boolean hasReference(String value) {
        return REFERENCE.matcher(value).find();
    }

    /** @param isDeclared whether the plug-in declares the key as a password */
    public static String hide(String key, String value, boolean isDeclared) {
        if (isDeclared || (isSecretKey(key) && !isQuery(key, value))) {
            return value.isEmpty() || hasOnlyReferences(key, value) ? value : Password.HIDDEN;
        }
        return replace(value, spans(key, value));
    }

    /** Hides the passwords in the URLs, connection strings and headers of a message. */
    public static String hideInMessage(String text) {
        return replace(text, spans(EMBEDDED.matcher(blank(text))));
    }

    /** Returns the passwords that are a part of a value, without quotes. A driver may end one at its first separator. */
    public static List<String> embeddedIn(String key, String value) {
        return spans(key, value).stream()
                .map(span -> value.substring(span.start(), span.end()).replaceAll("^[\"']|[\"']$", ""))
                .flatMap(secret -> Stream.of(secret, secret.split("[&;]", 2)[0]))
                .toList();
    }

    /** Such a key ends with the name of a table, which can be {@code token}. */
    private static boolean isQuery(String key, String value) {
        return key.contains(".statement.") && SQL.matcher(value).lookingAt();
    }

    /** Whether a value has references, and nothing beside them that could be a secret. A login may also name its user and its module. */
    public static boolean hasOnlyReferences(String key, String value) {
        String blanked = blank(value);
        if (ONLY_REFERENCES.matcher(blanked).matches()) {
            return true;
        }
        if (key.endsWith("user.info")) {
            return USER_AND_REFERENCE.matcher(blanked).matches();
        }
        return blanked.contains(BLANK)
                && JAAS_WITHOUT_OPTIONS
                        .matcher(HARMLESS_JAAS_OPTION.matcher(blanked).replaceAll(""))
                        .matches();
    }

    /** Replaces the references by as many characters without a meaning. */
    public static String blank(String text) {
        return REFERENCE
                .matcher(text)
                .replaceAll(reference -> BLANK.repeat(reference.group().length()));
    }

    private static List<Span> spans(String key, String value) {
        String blanked = blank(value);
        if (!SQL_KEY.matcher(key).matches() && !SQL.matcher(blanked).lookingAt()) {
            return spans((key.toLowerCase(Locale.ROOT).contains("header") ? IN_HEADERS : EMBEDDED).matcher(blanked));
        }
        return SQL_STRING
                .matcher(blanked)
                .results()
                .flatMap(
                        string -> spans(IN_SQL_STRING.matcher(blanked).region(string.start(1), string.end(1))).stream())
                .toList();
    }

    private static List<Span> spans(Matcher secrets) {
        List<Span> spans = new ArrayList<>();
        for (MatchResult found : secrets.results().toList()) {
            int group = IntStream.rangeClosed(1, found.groupCount())
                    .filter(each -> found.start(each) >= 0)
                    .findFirst()
                    .orElseThrow();
            if (!ONLY_REFERENCES.matcher(found.group(group)).matches()) {
                spans.add(new Span(found.start(group), found.end(group)));
            }
        }
        return spans;
    }

    /** Hides parts of a text, which must not overlap. */
    public static String replace(String text, List<Span> secrets) {
        var shown = new StringBuilder();
        int copied = 0;
        for (Span secret :
                secrets.stream().sorted(Comparator.comparingInt(Span::start)).toList()) {
            shown.append(text, copied, secret.start()).append(Password.HIDDEN);
            copied = secret.end();
        }
        return shown.append(text, copied, text.length()).toString();
    }
}
