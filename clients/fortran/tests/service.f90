!> A service that names its user. It waits for a line of input after it has printed `holder`.
program service
  use, intrinsic :: iso_fortran_env, only: output_unit
  use lic
  implicit none(type, external)
  type(lic_client) :: client
  type(lic_seat) :: seat
  type(lic_error) :: error
  type(lic_health_report) :: health
  character(100) :: key

  call get_environment_variable('LIC_VENDOR_KEY', key)
  call client%open('acme', key, error)
  call client%connect(error)
  if (error%status /= lic_ok) error stop error%message
  call client%health(health)
  if (health%state /= lic_health_available .or. .not. health%is_ready) error stop 'not available'
  if (health%server == '' .or. health%error%status /= lic_ok) error stop 'no leader'

  call client%checkout('one', seat, error, user=' ')
  if (error%status /= lic_invalid .or. error%reason /= 'user') error stop 'a blank user was accepted'
  call client%checkout('one', seat, error, user='bob'//achar(0)//'x')
  if (error%reason /= 'user') error stop 'a user was cut short'
  call client%checkout('one', seat, error, label=repeat('l', 257))
  if (error%reason /= 'label') error stop 'a long label was accepted'
  call client%checkout('one', seat, error, user='bob', project='apollo', label='trace-1')
  if (error%status == lic_ok) call seat%check(error)
  if (error%status /= lic_ok) error stop error%message
  if (seat%waited_ms() /= 0) error stop 'a free seat needs no wait'
  print '(a)', 'holder'
  flush (output_unit)
  read (*, *)

  call client%close()
  call client%health(health)
  if (health%state /= lic_health_closed .or. health%is_ready) error stop 'not closed'
  call seat%check(error)
  if (error%status /= lic_seat_lost .or. error%reason /= 'checkedIn') error stop 'the loss was not reported'
  call seat%checkin()
  print '(a)', 'passed'
end program service
