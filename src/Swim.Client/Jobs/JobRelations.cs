using Swim.V1;

namespace Swim.Client.Jobs;

/// <summary>Converts the options that relate a job to other jobs. They are the key rule and the parent of a continuation.</summary>
internal static class JobRelations
{
    public const int IdLength = 32;

    public static bool IsId(string id) => id.Length == IdLength && id.All(char.IsAsciiHexDigit) && id.Any(static digit => digit != '0');

    public static IfKeyExists ToProto(KeyRule rule) => rule switch
    {
        KeyRule.SkipWhileOpen => IfKeyExists.SkipWhileOpen,
        KeyRule.SkipUntilStarted => IfKeyExists.SkipUntilStarted,
        KeyRule.Replace => IfKeyExists.Replace,
        _ => IfKeyExists.Unspecified,
    };
}
