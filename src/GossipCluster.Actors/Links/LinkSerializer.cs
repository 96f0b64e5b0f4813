using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;

namespace GossipCluster.Actors.Links;

/// <summary>Sends <see cref="LinkFrame"/> and <see cref="UpdateBroadcast"/> as the bytes that they hold.</summary>
public sealed class LinkSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    private const string FrameManifest = "f1";
    private const string UpdateManifest = "n1";

    /// <summary>On the wire, like the manifests: never changes. akka.conf binds the types to this class.</summary>
    public override int Identifier => 7_401;

    /// <inheritdoc/>
    public override string Manifest(object o) => o is UpdateBroadcast ? UpdateManifest : FrameManifest;

    /// <inheritdoc/>
    public override byte[] ToBinary(object obj) => obj switch
    {
        LinkFrame frame => frame.Bytes,
        UpdateBroadcast update => update.Bytes,
        _ => throw new ArgumentException($"{obj.GetType().Name} is not a frame.", nameof(obj)),
    };

    /// <inheritdoc/>
    public override object FromBinary(byte[] bytes, string manifest) => manifest switch
    {
        FrameManifest => new LinkFrame(bytes),
        UpdateManifest => new UpdateBroadcast(bytes),
        _ => throw new SerializationException($"Unknown manifest '{manifest}' for a frame. A newer node may have sent it."),
    };
}
