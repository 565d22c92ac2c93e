namespace Swim.Core.Primitives;

/// <summary>Specifies which API methods a caller may use. Each role includes the permissions of the roles before it.</summary>
internal enum Role
{
    /// <summary>The caller may use no methods.</summary>
    None,

    /// <summary>The caller may view workflows and the cluster.</summary>
    Read,

    /// <summary>The caller may also start and control workflows.</summary>
    Submit,

    /// <summary>The caller may also delete workflows, pause pools and take nodes out of the cluster.</summary>
    Operate,

    /// <summary>The caller may also change keys, revoke tokens, use every tool and serve every pool.</summary>
    Admin,
}

/// <summary>
/// The permissions of an access token, or of a user of <c>MapSwim</c>: a role, the namespaces in which it applies, single actions, the
/// tools that it may use, and the worker pools that it may serve. The text form is
/// <c>[ROLE[@NAMESPACE,...]] [ACTION...] [no-enqueue] [TOOL...] [serve=POOL...]</c>.
/// </summary>
internal sealed class Grants
{
    /// <summary>The grant for HTTP requests to the private addresses that a node allows.</summary>
    public const string PrivateHttp = "http:private";

    private const string ServePrefix = "serve=", NoEnqueue = "no-enqueue";

    private const ActionGrants ActionsOfSubmit = ActionGrants.Enqueue | ActionGrants.Retry | ActionGrants.Approve | ActionGrants.Signal
        | ActionGrants.Cancel | ActionGrants.Reschedule | ActionGrants.Pause | ActionGrants.Rollback | ActionGrants.Schedules;

    private static readonly string[] RoleNames = ["none", "read", "submit", "operate", "admin"];
    private static readonly ActionGrants[] SingleActions = Enum.GetValues<ActionGrants>()[1..];

    // Each word is a tool or `serve=POOL`.
    private readonly string[] _toolsAndPools;

    private Grants(Role role, IReadOnlyList<string> namespaces, ActionGrants actions, string[] toolsAndPools)
    {
        (Role, Namespaces, Actions, _toolsAndPools) = (role, namespaces, actions, toolsAndPools);
        MayReveal = role >= Role.Submit || actions.HasFlag(ActionGrants.Reveal);
    }

    /// <summary>The grants that allow everything.</summary>
    public static Grants All { get; } = new(Role.Admin, [], ActionsOf(Role.Admin), []);

    /// <summary>The grants that allow nothing.</summary>
    public static Grants None { get; } = new(Role.None, [], ActionGrants.None, []);

    /// <summary>The role, which determines the allowed API methods.</summary>
    public Role Role { get; }

    /// <summary>The namespaces in which the role applies. An empty list means all namespaces.</summary>
    public IReadOnlyList<string> Namespaces { get; }

    /// <summary>The allowed actions. They include all those of the role, except perhaps <see cref="ActionGrants.Enqueue"/>.</summary>
    internal ActionGrants Actions { get; }

    /// <summary>
    /// True if the caller gets the real values of sensitive members. The role <c>submit</c> implies that for a token, because programs read
    /// results with it, but not for <see cref="ForPerson">a person</see>.
    /// </summary>
    internal bool MayReveal { get; private init; }

    /// <summary>
    /// The text that is stored with a caller's work. The core checks only its tools, so the text leaves out what 0.7.0 can't parse: the
    /// actions, and the role <c>operate</c> within namespaces.
    /// </summary>
    internal string StoredText => field ??= Format(Namespaces.Count > 0 && Role > Role.Submit ? Role.Submit : Role, []);

    /// <summary>Parses signed or stored grants. If this version can't parse them, they allow nothing.</summary>
    public static Grants Of(string text) => Read(text, out _) ?? None;

    /// <summary>Parses grants. If the text is invalid, returns null and sets <paramref name="fault"/> to the reason.</summary>
    public static Grants? Read(string text, out string fault)
    {
        var words = text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        if (words is [var firstWord, ..] && firstWord.StartsWith(ServePrefix, StringComparison.Ordinal)) words = [RoleNames[0], .. words];
        var roleAndNamespaces = words.FirstOrDefault("").Split('@', 2);
        var role = (Role)Array.IndexOf(RoleNames, roleAndNamespaces[0].ToLowerInvariant());
        var (added, excludesEnqueue, toolsAndPools) = (ActionGrants.None, false, new List<string>());
        foreach (var word in words.Skip(1))
        {
            if (word.Equals(NoEnqueue, StringComparison.OrdinalIgnoreCase)) excludesEnqueue = true;
            else if (ActionNamed(word) is not ActionGrants.None and var action) added |= action;
            else toolsAndPools.Add(word);
        }

        if (added.HasFlag(ActionGrants.Signal)) added |= ActionGrants.Approve;
        var actions = (ActionsOf(role) | added) & ~(excludesEnqueue ? ActionGrants.Enqueue : ActionGrants.None);
        var grants = new Grants(role, roleAndNamespaces is [_, var list] ? list.Split(',') : [], actions, [.. toolsAndPools]);
        fault = role < 0 ? $"'{roleAndNamespaces[0]}' is not a role: begin with read, submit, operate, admin or serve=POOL."
            : excludesEnqueue && added.HasFlag(ActionGrants.Enqueue) ? $"enqueue and {NoEnqueue} contradict each other: remove one."
            : grants.Validate();
        return fault.Length == 0 ? grants : null;
    }

    /// <summary>Returns a role's name in the text form.</summary>
    public static string NameOf(Role role) => RoleNames[(int)role];

    /// <summary>Returns true if the role applies in the namespace.</summary>
    public bool Covers(string @namespace) => Namespaces.Count == 0 || Namespaces.Contains(@namespace);

    /// <summary>Returns true if the tool is granted by its name, or as <c>POOL:*</c>.</summary>
    public bool MayUse(string tool) => Role == Role.Admin || _toolsAndPools.Any(name =>
        name == tool || (name.EndsWith(":*", StringComparison.Ordinal) && tool.StartsWith(name[..^1], StringComparison.Ordinal)));

    /// <summary>Returns true if a worker may run the tasks of the pool.</summary>
    public bool MayServe(string pool) =>
        Role == Role.Admin || _toolsAndPools.Contains(ServePrefix + pool) || _toolsAndPools.Contains(ServePrefix + "*");

    /// <summary>True if a worker may run the tasks of at least one pool.</summary>
    public bool MayServeAny => Role == Role.Admin || _toolsAndPools.Any(IsPool);

    /// <summary>Returns the text form, which <see cref="Read"/> accepts.</summary>
    public override string ToString()
    {
        var added = SingleActions.Where(action => Actions.HasFlag(action) && !ActionsOf(Role).HasFlag(action)).Select(NameOf);
        return Format(Role, Role >= Role.Submit && !Actions.HasFlag(ActionGrants.Enqueue) ? added.Append(NoEnqueue) : added);
    }

    /// <summary>Returns a single action's name in the text form.</summary>
    internal static string NameOf(ActionGrants action) => action.ToString().ToLowerInvariant();

    /// <summary>Returns the lowest role that includes the action.</summary>
    internal static Role RoleOf(ActionGrants action) => ActionsOfSubmit.HasFlag(action) ? Role.Submit : Role.Operate;

    /// <summary>Returns the grants that allow only what both these and the other grants allow.</summary>
    internal Grants Intersect(Grants other)
    {
        IReadOnlyList<string> namespaces = Namespaces.Count == 0 ? other.Namespaces : [.. Namespaces.Where(other.Covers)];
        if (namespaces.Count == 0 && Namespaces.Count > 0) return None;
        var shared = _toolsAndPools.Where(other.Includes).Union(other._toolsAndPools.Where(Includes));
        return new Grants(Role < other.Role ? Role : other.Role, namespaces, Actions & other.Actions, [.. shared])
        {
            MayReveal = MayReveal && other.MayReveal,
        };
    }

    /// <summary>Returns these grants as the rights of a user of <c>MapSwim</c>, which reveal values only if they say so.</summary>
    internal Grants ForPerson() => new(Role, Namespaces, Actions, _toolsAndPools) { MayReveal = Actions.HasFlag(ActionGrants.Reveal) };

    private static ActionGrants ActionsOf(Role role) => role switch
    {
        Role.Submit => ActionsOfSubmit,
        Role.Operate or Role.Admin => ActionsOfSubmit | ActionGrants.Delete | ActionGrants.Pools,
        _ => ActionGrants.None,
    };

    private static ActionGrants ActionNamed(string word)
    {
        foreach (var action in SingleActions)
        {
            if (word.Equals(action.ToString(), StringComparison.OrdinalIgnoreCase)) return action;
        }

        return ActionGrants.None;
    }

    private static bool IsPool(string name) => name.Length > ServePrefix.Length && name.StartsWith(ServePrefix, StringComparison.Ordinal);

    private static bool IsTool(string name) => name.Split(':', 2) is [not ("" or "*"), not ""];

    private bool Includes(string toolOrPool) => IsPool(toolOrPool) ? MayServe(toolOrPool[ServePrefix.Length..]) : MayUse(toolOrPool);

    private string Format(Role role, IEnumerable<string> actions) => string.Join(
        ' ', [Namespaces.Count == 0 ? NameOf(role) : $"{NameOf(role)}@{string.Join(',', Namespaces)}", .. actions, .. _toolsAndPools]);

    private string Validate()
    {
        if (Namespaces.Contains("")) return "a namespace is missing after '@' or ',': write them without spaces, as in submit@a,b.";
        if (Namespaces.Contains("*")) return "'*' is not a namespace: leave out '@' for all of them.";
        if (Namespaces.FirstOrDefault(static name => name.EndsWith(":*", StringComparison.Ordinal)) is { } grant)
            return $"'{grant}' is a grant, not a namespace: put a space before it instead of a comma.";
        if (Namespaces.Count > 0 && Role == Role.Admin) return "admin acts on the whole cluster: leave out the namespaces, or use operate.";
        if (Role == Role.None && Actions != ActionGrants.None) return "an action needs a role: begin with read.";
        return Array.Find(_toolsAndPools,
            static name => name.Contains(',', StringComparison.Ordinal) || !(IsPool(name) || IsTool(name))) is { } invalid
            ? $"'{invalid}' is not a grant: after the role write POOL:TASK, POOL:*, serve=POOL, shell:exec, http:private, {NoEnqueue} or "
                + $"an action ({string.Join(", ", SingleActions.Select(NameOf))}), with spaces."
            : "";
    }
}
