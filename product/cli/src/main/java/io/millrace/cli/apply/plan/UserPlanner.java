package io.millrace.cli.apply.plan;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.config.types.Password;

/** Plans users and their passwords. It never changes the login of the command, which could then not finish its work. */
record UserPlanner(PlanDraft draft) {
    void plan() {
        draft.wanted.users().forEach((name, password) -> {
            var id = new ResourceId(Section.USERS, name);
            if (draft.present.users().containsKey(name)) {
                password.filter(_ -> !password.equals(draft.present.users().get(name)))
                        .ifPresent(changed -> change(id, changed));
            } else {
                create(id, password);
            }
        });
        draft.surplus(Section.USERS, Resources::users).forEach(name -> prune(new ResourceId(Section.USERS, name)));
    }

    /** An export has no passwords, and still has to fit another cluster. */
    private void create(ResourceId id, Optional<Password> password) {
        if (password.isEmpty()) {
            draft.warn(id, "It does not exist, and is not created without a password. Add 'password: ${env:NAME}'.");
        } else if (!StandardCharsets.US_ASCII.newEncoder().canEncode(id.name())) {
            draft.problem(id, "SCRAM supports only ASCII characters in names. Choose another.");
        } else {
            draft.add(Change.Action.CREATE, id, "", "", new ChangeRequest.SetPassword(password.get()));
        }
    }

    private void change(ResourceId id, Password password) {
        Optional<String> uncompared = draft.cluster.logins().uncompared();
        if (uncompared.isPresent() && !isOwn(id)) {
            draft.addUncompared(
                    id,
                    "password",
                    "Its password may differ from that of the file. " + uncompared.get(),
                    new ChangeRequest.SetPassword(password));
        } else if (uncompared.isPresent()) {
            draft.warn(id, "Its password stays, and may differ from that of the file. " + uncompared.get());
        } else if (isOwn(id)) {
            draft.problem(
                    id,
                    "This command logs in as that user, so it cannot change the password. Log in as another one,"
                            + " or use 'millrace user create NAME --replace'.");
        } else {
            draft.add(Change.Action.ALTER, id, "new password", "", new ChangeRequest.SetPassword(password));
        }
    }

    private void prune(ResourceId id) {
        if (isOwn(id) || staysSuperUser(id.name())) {
            draft.warn(
                    id,
                    "It stays, because " + (isOwn(id) ? "this command logs in with it" : "it is a super user")
                            + ". Add it to 'users', or delete it with 'millrace user delete NAME'.");
            return;
        }
        draft.wanted.userGroups().forEach((group, members) -> {
            if (members.contains(id.name())) {
                draft.problem(
                        id,
                        "--prune would delete it, but the files have it in the group " + group
                                + ". Remove it there, or add it to 'users'.");
            }
        });
        draft.add(Change.Action.DELETE, id, "", "its password and its groups", new ChangeRequest.DeleteUser());
    }

    /** Whether a user is a super user after the plan, by its name or by a group. */
    private boolean staysSuperUser(String user) {
        Map<String, Set<String>> groups = new HashMap<>(draft.present.userGroups());
        groups.putAll(draft.wanted.userGroups());
        Set<String> superUsers = draft.cluster.logins().superUsers();
        return superUsers.contains("User:" + user)
                || groups.entrySet().stream()
                        .anyMatch(group -> superUsers.contains("Group:" + group.getKey())
                                && group.getValue().contains(user));
    }

    private boolean isOwn(ResourceId id) {
        return draft.cluster.logins().own().equals(Optional.of(id.name()));
    }
}
