namespace Swim.Core.Workflows;

/// <summary>Reads the payload of a signal as the answer to an approval. See "Approvals" in docs/reference/documents.md.</summary>
internal static class ApprovalAnswer
{
    /// <summary>Shows the valid answers, for the end of an error message.</summary>
    public const string Examples = """Send true or {"approved": true} to approve, and false or {"approved": false} to reject.""";

    private enum Role
    {
        None,

        // The member must be a yes or a no.
        Approves,

        // The member must be a yes or a no. A yes rejects, but a no doesn't approve.
        Rejects,

        // The member counts only if it is a yes or a no, because its name is also common for other data.
        MayDecide,

        // A payload that has only such members is a signature, which approves.
        Signs,
    }

    /// <summary>Returns true for a clear yes, false for a clear no, and null for anything else, including a contradiction.</summary>
    public static bool? Of(ReadOnlySpan<byte> payload) => JsonDocumentReader.Read(payload).Root switch
    {
        null => null,
        { Kind: DocumentKind.Map } answer => OfMembers(answer.Members),
        var answer => OfWord(answer),
    };

    /// <summary>
    /// Returns true if any member named <c>approved</c> is negative, which rejects a wait for any event. Finished waits are checked again
    /// after a merge, so this rule must not change.
    /// </summary>
    public static bool HasRejection(ReadOnlySpan<byte> payload) =>
        JsonDocumentReader.Read(payload).Root?.Members.Any(static member =>
            member.Name.Equals("approved", StringComparison.OrdinalIgnoreCase) && (member.Value.Kind == DocumentKind.Boolean
                ? !member.Value.IsTrue
                : member.Value.Value.Trim().ToUpperInvariant() is "FALSE" or "NO" or "0")) == true;

    private static bool? OfMembers(IReadOnlyList<DocumentMember> members)
    {
        var (hasYes, hasNo) = (false, false);
        var isSignature = members.Any(static member => member.Value.Kind != DocumentKind.Null);
        foreach (var member in members)
        {
            var role = RoleOf(member.Name);
            var value = role switch
            {
                Role.Approves or Role.Rejects => OfWord(member.Value) ?? OfDigit(member.Value),
                Role.MayDecide => OfWord(member.Value),
                _ => null,
            };
            if (value is null && role is Role.Approves or Role.Rejects) return null;
            hasYes |= value == true && role != Role.Rejects;
            hasNo |= value == (role == Role.Rejects);
            isSignature &= role == Role.Signs;

            // An envelope such as `status: accepted` must not overrule a no inside it.
            if (member.Value.Kind == DocumentKind.Map && OfMembers(member.Value.Members) == false) return null;
        }

        return isSignature ? true : hasYes == hasNo ? null : hasYes;
    }

    private static Role RoleOf(string name) => name.Replace("_", "").Replace("-", "").ToUpperInvariant() switch
    {
        "APPROVED" or "APPROVE" or "ISAPPROVED" or "ACCEPTED" or "ACCEPT" or "ISACCEPTED" => Role.Approves,
        "REJECTED" or "REJECT" or "ISREJECTED" or "DENIED" or "DENY" or "ISDENIED" or "DECLINED" or "DECLINE" or "ISDECLINED" =>
            Role.Rejects,
        "APPROVAL" or "DECISION" or "VERDICT" or "ANSWER" or "STATUS" => Role.MayDecide,
        "BY" or "COMMENT" => Role.Signs,
        _ => Role.None,
    };

    // Forms and shell scripts send strings instead of Booleans.
    private static bool? OfWord(DocumentNode value) => value.Kind == DocumentKind.Boolean
        ? value.IsTrue
        : value.Value.Trim().ToUpperInvariant() switch
        {
            "TRUE" or "YES" or "Y" or "APPROVE" or "APPROVED" or "ACCEPT" or "ACCEPTED" => true,
            "FALSE" or "NO" or "N" or "REJECT" or "REJECTED" or "DENY" or "DENIED" or "DECLINE" or "DECLINED" => false,
            _ => null,
        };

    private static bool? OfDigit(DocumentNode value) => value.Value.Trim() switch
    {
        "1" => true,
        "0" => false,
        _ => null,
    };
}
