namespace GossipCluster.Node.Redis;

/// <summary>Which replies a client wants: see CLIENT REPLY. Messages for a subscriber are no replies.</summary>
internal sealed class ReplySwitch
{
    private bool _isOff;
    private int _skipCount;

    public void TurnOn()
    {
        _isOff = false;
        _skipCount = 0;
    }

    public void TurnOff() => _isOff = true;

    /// <summary>Drops the replies to the running command and to the next one.</summary>
    public void Skip() => _skipCount = 2;

    /// <summary>A command has ended. Returns true if its reply is to be sent.</summary>
    public bool Pass()
    {
        if (_skipCount == 0) return !_isOff;
        _skipCount--;
        return false;
    }
}
