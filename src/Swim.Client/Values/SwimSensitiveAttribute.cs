namespace Swim.Client;

/// <summary>Marks a parameter, property or field whose value is masked in the dashboard, the CLI, search results and logs.</summary>
/// <remarks>
/// <para>
/// Use this attribute on a parameter of a handler or workflow method, or on a member at any depth of an argument, a result or a signal's
/// payload. Your code still receives the real value.
/// </para>
/// <para>
/// The value is still stored unencrypted, and the API returns it to callers who may reveal it. See docs/guide/sensitive-data.md.
/// </para>
/// </remarks>
/// <example>
/// <code>
/// public class ResetMailer
/// {
///     [SwimTask("mail:reset")]
///     public Task SendAsync(string address, [SwimSensitive] string resetToken) => Task.CompletedTask;
/// }
/// </code>
/// </example>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property | AttributeTargets.Field)]
public sealed class SwimSensitiveAttribute : Attribute;
