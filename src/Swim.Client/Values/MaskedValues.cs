using Grpc.Core;

namespace Swim.Client.Values;

/// <summary>Keeps masked JSON from reaching the application's code as if it were the value.</summary>
internal static class MaskedValues
{
    // Error: VALUE_MASKED (authorization). The client was asked for a result, a status, a reply or arguments that the node has masked.
    // Remedy: Use a token with the role `submit`, or with the action `reveal`.
    public static void ThrowIf(bool isMasked)
    {
        if (!isMasked) return;
        throw new SwimException(
            StatusCode.PermissionDenied, "VALUE_MASKED",
            "The value has sensitive members, which the node has masked. Reading them needs the grant 'reveal', or the role submit.",
            retryable: false);
    }
}
