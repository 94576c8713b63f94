package io.millrace.cli.apply.cluster;

import static io.millrace.client.AdminResponses.await;

import io.millrace.api.admin.CheckPasswordsCall;
import io.millrace.api.admin.CheckPasswordsCall.Candidate;
import io.millrace.api.admin.CheckPasswordsCall.Result;
import io.millrace.cli.apply.plan.Resources;
import io.millrace.client.ClusterAdmin;
import io.millrace.client.Pieces;
import io.millrace.security.sasl.Passwords;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Lists the users, and finds those that have the password of the files for all mechanisms. */
record UserStateReader(Admin admin, Resources wanted, Resources found) {
    /** Returns the reason if it cannot compare the passwords. */
    Optional<String> read() {
        Map<String, Password> passwords = new HashMap<>();
        for (String user : await(admin.describeUserScramCredentials().all()).keySet()) {
            found.users().put(user, Optional.empty());
            wanted.users().getOrDefault(user, Optional.empty()).ifPresent(password -> passwords.put(user, password));
        }
        try {
            compare(passwords);
            return Optional.empty();
        } catch (AuthorizationException e) {
            return Optional.of("Comparing it needs Alter on the cluster.");
        } catch (UnsupportedVersionException e) {
            return Optional.of("Apache Kafka cannot compare it.");
        }
    }

    private void compare(Map<String, Password> passwords) {
        List<Result> salts = check(passwords.keySet().stream()
                .flatMap(user -> Passwords.MECHANISMS.stream().map(mechanism -> new Candidate(user, mechanism, "")))
                .toList());
        List<Candidate> hashed = salts.stream()
                .map(salt -> hash(salt, Objects.requireNonNull(passwords.get(salt.user()))))
                .toList();
        check(hashed).stream()
                .filter(Result::matches)
                .collect(Collectors.groupingBy(Result::user, Collectors.counting()))
                .forEach((user, matches) -> {
                    if (matches == Passwords.MECHANISMS.size()) {
                        found.users().put(user, Optional.ofNullable(passwords.get(user)));
                    }
                });
    }

    private static Candidate hash(Result stored, Password password) {
        byte[] salt = Base64.getDecoder().decode(stored.salt());
        byte[] key = Passwords.verifier(stored.mechanism(), stored.iterations(), salt, password.value())
                .storedKey();
        return new Candidate(
                stored.user(), stored.mechanism(), Base64.getEncoder().encodeToString(key));
    }

    private List<Result> check(List<Candidate> candidates) {
        return Pieces.of(candidates, each -> each.user().length(), CheckPasswordsCall.CANDIDATES_MAX).stream()
                .flatMap(piece -> ClusterAdmin.operations(admin)
                        .call(CheckPasswordsCall.TYPE, new CheckPasswordsCall.Request(piece))
                        .results()
                        .stream())
                .toList();
    }
}
