using Swim.V1;

namespace Swim.Client.Jobs;

/// <summary>Checks and writes the options that say how a job stands to others: its key rule and its parent.</summary>
internal static class JobRelations
{
    private const int IdLength = 32;

    /// <summary>Returns what is wrong with those options, or null.</summary>
    public static string? FaultIn(JobOptions options) => options switch
    {
        { IfKeyExists: var rule } when !Enum.IsDefined(rule) => $"IfKeyExists ({rule}) is no KeyRule. Use one of its named values.",
        { IfKeyExists: not KeyRule.Once, Key: null } => $"IfKeyExists = {options.IfKeyExists} needs a Key. Set the key that it is about.",
        { IfKeyExists: not KeyRule.Once, After: not null } =>
            "After cannot be combined with IfKeyExists. Give the continuation a plain Key, or none.",
        { EvenIfFailed: true, After: null } => "EvenIfFailed needs After. Set that to the Id of the job to wait for.",
        { After: { } id } when id.Length != IdLength || !id.All(char.IsAsciiHexDigit) || id.All(static digit => digit == '0') =>
            $"After ('{id}') must be the Id of a job, which has {IdLength} hexadecimal digits. To get that for a key, call FindAsync.",
        _ => null,
    };

    public static void AddTo(SubmitWorkflowRequest request, JobOptions options, IEnumerable<string> aliases)
    {
        request.After = options.After ?? "";
        request.EvenIfFailed = options.EvenIfFailed;
        request.IfKeyExists = options.IfKeyExists switch
        {
            KeyRule.SkipWhileOpen => IfKeyExists.SkipWhileOpen,
            KeyRule.SkipUntilStarted => IfKeyExists.SkipUntilStarted,
            KeyRule.Replace => IfKeyExists.Replace,
            _ => IfKeyExists.Unspecified,
        };
        if (OlderNodes.HasKeyRule(request)) request.Aliases.Add(aliases);
        OlderNodes.Guard(request);
    }
}
